protocol: ./locks.ts
