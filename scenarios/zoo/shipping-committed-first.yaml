extends: events/shipping
protocol: zoo/shipping-committed-first
seeds: [1]
expect: { verdict: failed, by: orders-shipped-once }
