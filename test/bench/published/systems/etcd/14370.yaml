extends: ./requests.yaml
machines: { n: { count: 1 } }
nemesis: {}
