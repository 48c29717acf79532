extends: membership/joins
protocol: zoo/swim-returns-as-it-left
seeds: [1]
expect: { verdict: failed, by: standing-never-goes-back }
