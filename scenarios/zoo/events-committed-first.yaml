extends: events/log
protocol: zoo/events-committed-first
seeds: [15+messages]
expect: { verdict: failed, by: event-log, within: 200 }
