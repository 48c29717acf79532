protocol: ./saga.ts
