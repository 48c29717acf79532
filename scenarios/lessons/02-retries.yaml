schema: 1
name: a lost request and a lost reply
about: >
  A client asks for three jobs, and repeats a request after 100 ms without a reply. The second request is lost, and so
  is the reply to the third one. The server does four jobs.
protocol: traffic/service
nodes: 1
options: { workTime: 10ms, deadlines: false, retryBudget: 1000, breakerFailures: 0, unhealthyAfter: 0 }
duration: 1200ms
recovery: 100ms
core: all
network: { latency: 20ms }
workload:
  type: work
  clients: 1
  script:
    - { client: c1, at: 100ms, f: work }
    - { client: c1, at: 300ms, f: work }
    - { client: c1, at: 600ms, f: work }
faults:
  - { at: 300ms, packet: { targets: [n1], once: true, loss: 100% } }
  - { at: 600ms, packet: { targets: [c1], once: true, loss: 100% } }
checks: []
