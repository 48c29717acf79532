protocol: ./commit.ts
