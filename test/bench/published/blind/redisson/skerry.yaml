machines:
  redis: { service: redis }
workload:
  type: mutex
  run: javac -cp 'lib/*' -d skerry-client/classes skerry-client/*.java && java -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData -cp 'skerry-client/classes:lib/*' SkerryClient
  lease: 30s # Redisson's default lockWatchdogTimeout
  hold: 40s # skerry's guide: "If your lock renews its lease, make hold longer than the lease"
nemesis: {}
