extends: ./raft-forced.yaml
name: locks in a coordination service that are removed by force
protocol: locks/coordination
