extends: events/log
protocol: zoo/events-sent-again
seeds: [1]
expect: failed
