machines:
  bank:
    run: javac -cp 'lib/*' -d classes Bank.java && java -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData -cp 'classes:lib/*' Bank
  db1:
    service: postgres
    init: ./db1.sql
    settings: &settings { max_prepared_transactions: 100, lock_timeout: 5s, idle_in_transaction_session_timeout: 30s }
  db2: { service: postgres, init: ./db2.sql, settings: *settings }
workload: { type: transfer, run: ./client.mjs }
nemesis: {}
