schema: 1
name: a shop that repeats charges without an idempotency key
about: The shop repeats a charge that the payment provider has not answered in time. The first attempt may have gone through.
machines:
  shop: ./shop.js
  payments: ./payments.js
workload:
  model: self
  requests:
    order: POST http://shop:8080/orders/{value}
  observe: [GET http://payments:8080/charges]
nemesis: { faults: [packet, pause, partition] }
expect: { verdict: failed, by: serial-equivalence }
