extends: events/log
protocol: zoo/events-committed-first
options: { requestTimeout: 2s }
seeds: [15+messages]
expect: { verdict: failed, by: event-log, within: 200 }
