# Pauses and partitions would show the stale read of 20418 first.
extends: ./requests.yaml
nemesis: { faults: [kill] }
