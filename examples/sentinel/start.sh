# Redis and Sentinel keep their state in their configuration files, so those are only written at the first start.
if [ ! -s sentinel.conf ]; then
  cat >redis.conf <<END
protected-mode no
appendonly yes
appendfsync always
repl-diskless-sync-delay 0
END
  [ "$HOSTNAME" = n1 ] || echo 'replicaof n1 6379' >>redis.conf
  cat >draft.conf <<END
sentinel resolve-hostnames yes
sentinel monitor store n1 6379 2
sentinel down-after-milliseconds store 1000
sentinel failover-timeout store 3000
# Without these two lines, Sentinel takes ten seconds to discover the replicas, and cannot fail over until then.
sentinel known-replica store n2 6379
sentinel known-replica store n3 6379
END
  sync redis.conf draft.conf
  mv draft.conf sentinel.conf
fi
redis-server sentinel.conf --sentinel &
exec redis-server redis.conf
