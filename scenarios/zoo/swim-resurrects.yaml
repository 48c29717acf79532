extends: membership/swim
protocol: zoo/swim-resurrects
seeds: [6, 7]
expect: { verdict: failed, by: standing-never-goes-back }
