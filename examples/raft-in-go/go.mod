module example.com/store

go 1.27

require github.com/hashicorp/raft v1.8.0
