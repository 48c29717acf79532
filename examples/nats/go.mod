module example.com/nats

go 1.27
