extends: events/shipping
protocol: zoo/shipping-repeats
seeds: [1]
expect: { verdict: failed, by: orders-shipped-once }
