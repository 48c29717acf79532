extends: events/log
protocol: zoo/events-committed-first
seeds: [4]
expect: { verdict: failed, by: event-log, within: 200 }
