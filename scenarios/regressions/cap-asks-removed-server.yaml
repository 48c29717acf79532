schema: 1
name: a client that keeps asking a removed server
about: >
  A server was removed without learning of it, and reported that too few servers were left. Its client never asked
  another one, and so refused every operation although a healthy majority had a leader.
protocol: replication/cap
seeds: [17+members]
