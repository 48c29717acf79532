// Each client of the scenario runs these calls, and skerry chooses the address for each. Calls may overlap.
// After an error, the outcome of a call is unknown. If the server has certainly done nothing, for example because it
// does not lead, write: throw new Refused();
// When skerry gives up on a call, it interrupts its thread.
import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.redisson.client.codec.StringCodec;
import org.redisson.config.Config;

class SkerryClient extends SkerryRuntime {
    // The servers that skerry may choose. Delete any that take no calls from clients.
    static final String[][] ADDRESSES = {
        {"redis", "redis:6379"},
    };

    // Set this if acquire calls lost. skerry then requires that every holder whose lease has run out is told in time.
    static final boolean REPORTS_LOSS = false;

    private static RedissonClient redisson;

    // Redisson.create fails while Redis is down, so connect on first use.
    private static synchronized RedissonClient redisson(String address) {
        if (redisson == null) {
            Config config = new Config().setCodec(StringCodec.INSTANCE);
            config.useSingleServer().setAddress("redis://" + address);
            redisson = Redisson.create(config);
        }
        return redisson;
    }

    // Return null if the lock is taken, or else new Lock(() -> { … }, fencingToken) with its release. The token is optional.
    // If the lock must be extended, do that in the background until it is released, and call lost once it cannot be trusted.
    static Lock acquire(String address, String key, Runnable lost) throws Exception {
        RLock lock = redisson(address).getLock(key);
        lock.lockInterruptibly();
        // An RLock belongs to a thread, and the release runs on another one.
        long owner = Thread.currentThread().threadId();
        return new Lock(() -> lock.unlockAsync(owner).get());
    }

    // Optional: close what the calls have opened, before a fresh client takes over.
    static synchronized void closeClient() throws Exception {
        if (redisson != null) redisson.shutdown();
    }
}
