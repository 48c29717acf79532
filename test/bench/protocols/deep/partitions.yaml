protocol: ./partitions.ts
workload: { polls: 0 }
