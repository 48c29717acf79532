extends: events/log
protocol: zoo/events-committed-first
seeds: [4+firsts]
expect: { verdict: failed, by: event-log, within: 200 }
