extends: ./requests.yaml
nemesis: {}
