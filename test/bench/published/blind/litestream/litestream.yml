dbs:
  - path: /data/app.db
    replica:
      path: /var/backup/app
