extends: events/log
protocol: zoo/events-start-at-end
seeds: [1]
expect: { verdict: failed, by: event-log }
