extends: ./broken.yaml
name: Prisma 7.10.1 rolls back a transaction that starts too late
machines:
  app: { args: [prisma, '@prisma/adapter-pg'] }
