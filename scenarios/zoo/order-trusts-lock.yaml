extends: transactions/orders
protocol: zoo/order-trusts-lock
seeds: [2]
expect: { verdict: failed, by: no-double-order }
