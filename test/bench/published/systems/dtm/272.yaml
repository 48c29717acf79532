machines:
  dtm: { run: . }
  s: { run: ./service.mjs, count: 2 }
workload: { type: book, run: ./client.mjs }
