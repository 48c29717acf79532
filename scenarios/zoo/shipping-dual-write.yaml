extends: events/shipping
protocol: zoo/shipping-dual-write
seeds: [1]
expect: { verdict: failed, by: orders-announced }
