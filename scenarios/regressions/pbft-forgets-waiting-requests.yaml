schema: 1
name: a view that nobody gives up on
about: >
  After two view changes, the view's timeout was as long as the time for which replicas remembered a request. So no
  request ever waited long enough for them to ask for another primary, and a view that was stuck lasted forever.
protocol: pbft
seeds: [111+clients]
