extends: replication/primary-few-acknowledgements
protocol: zoo/primary-promised-by-too-few
seeds: [5+majorities]
expect: { verdict: failed, by: leader-completeness, within: 200 }
