extends: events/shipping
protocol: zoo/shipping-dual-write
seeds: [4+firsts]
expect: { verdict: failed, by: orders-announced }
