module example.com/memberlist

go 1.27
