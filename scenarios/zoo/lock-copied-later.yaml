extends: locks/replicated
protocol: zoo/lock-copied-later
seeds: [1]
expect: { verdict: failed, by: changes-stored }
