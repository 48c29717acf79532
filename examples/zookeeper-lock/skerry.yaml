machines:
  n: { run: sh start.sh, count: 3 }
workload: { type: mutex, run: .venv/bin/python client.py, clients: 3 }
# Servers crash, but keep their power.
nemesis: { storage: [keep] }
