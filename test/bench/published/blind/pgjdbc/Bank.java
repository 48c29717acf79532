import com.arjuna.ats.arjuna.common.*;
import com.arjuna.ats.arjuna.recovery.RecoveryManager;
import com.arjuna.ats.internal.jta.recovery.arjunacore.XARecoveryModule;
import com.arjuna.ats.jta.common.jtaPropertyManager;
import com.arjuna.ats.jta.recovery.XAResourceRecoveryHelper;
import com.sun.net.httpserver.*;
import java.net.InetSocketAddress;
import java.sql.*;
import java.util.*;
import java.util.concurrent.Executors;
import javax.sql.XAConnection;
import javax.transaction.*;
import javax.transaction.xa.XAResource;
import org.postgresql.xa.PGXADataSource;

/** Accounts a and b live in db1, c and d in db2. Narayana coordinates, and keeps its log in /data. */
public class Bank {
    static final PGXADataSource DB1 = source("db1"), DB2 = source("db2");

    static class Aborted extends Exception {
        Aborted(Exception cause) { super(cause); }
    }

    static PGXADataSource source(String host) {
        var source = new PGXADataSource();
        source.setUrl("jdbc:postgresql://" + host + ":5432/postgres?socketTimeout=10");
        source.setUser("postgres");
        return source;
    }

    static PGXADataSource home(String account) { return account.compareTo("c") < 0 ? DB1 : DB2; }

    static void transfer(String from, String to, long amount) throws Exception {
        TransactionManager manager = com.arjuna.ats.jta.TransactionManager.transactionManager();
        var opened = new ArrayList<XAConnection>();
        var connections = new HashMap<PGXADataSource, Connection>();
        manager.begin();
        try {
            try {
                // In the order of their names, to avoid deadlocks across databases.
                for (String account : new TreeSet<>(List.of(from, to))) {
                    var home = home(account);
                    if (!connections.containsKey(home)) {
                        XAConnection xa = home.getXAConnection();
                        opened.add(xa);
                        connections.put(home, xa.getConnection());
                        if (!manager.getTransaction().enlistResource(xa.getXAResource())) throw new SQLException("not enlisted");
                    }
                    try (var update = connections.get(home).prepareStatement("update accounts set balance = balance + ? where name = ?")) {
                        update.setLong(1, (account.equals(to) ? amount : 0) - (account.equals(from) ? amount : 0));
                        update.setString(2, account);
                        update.executeUpdate();
                    }
                }
            } catch (Exception error) {
                manager.rollback();
                throw new Aborted(error);
            }
            try {
                manager.commit();
            } catch (RollbackException error) {
                throw new Aborted(error);
            }
        } finally {
            opened.forEach(Bank::close);
        }
    }

    static long balance(String account) throws SQLException {
        // The lock waits for a transaction that is prepared, but not yet committed here.
        try (var connection = home(account).getConnection();
             var select = connection.prepareStatement("select balance from accounts where name = ? for share")) {
            select.setString(1, account);
            var rows = select.executeQuery();
            rows.next();
            return rows.getLong(1);
        }
    }

    static void close(XAConnection connection) {
        try {
            if (connection != null) connection.close();
        } catch (SQLException _) {
        }
    }

    /** Gives each recovery scan a fresh connection. */
    static class Recovery implements XAResourceRecoveryHelper {
        final PGXADataSource source;
        XAConnection connection;

        Recovery(PGXADataSource source) { this.source = source; }

        public boolean initialise(String properties) { return true; }

        public synchronized XAResource[] getXAResources() throws SQLException {
            close(connection);
            connection = source.getXAConnection();
            return new XAResource[] {connection.getXAResource()};
        }
    }

    static void handle(HttpExchange exchange) throws java.io.IOException {
        String[] path = exchange.getRequestURI().getPath().split("/");
        int status = 200;
        String body = "ok";
        try {
            if (path[1].equals("transfer")) transfer(path[2], path[3], Long.parseLong(path[4]));
            else body = Long.toString(balance(path[2]));
        } catch (Exception error) {
            status = error instanceof Aborted ? 409 : 500;
            body = error.toString();
        }
        try (exchange) {
            exchange.sendResponseHeaders(status, body.getBytes().length);
            exchange.getResponseBody().write(body.getBytes());
        }
    }

    public static void main(String[] arguments) throws Exception {
        System.setProperty("ObjectStoreEnvironmentBean.objectStoreDir", "/data/tx");
        arjPropertyManager.getCoreEnvironmentBean().setNodeIdentifier("bank");
        jtaPropertyManager.getJTAEnvironmentBean().setXaRecoveryNodes(List.of("bank"));
        // By default, recovery only runs every two minutes, and prepared transactions keep their locks until then.
        recoveryPropertyManager.getRecoveryEnvironmentBean().setPeriodicRecoveryPeriod(5);
        recoveryPropertyManager.getRecoveryEnvironmentBean().setRecoveryBackoffPeriod(2);
        RecoveryManager.delayRecoveryManagerThread();
        RecoveryManager recovery = RecoveryManager.manager();
        for (var source : List.of(DB1, DB2)) XARecoveryModule.getRegisteredXARecoveryModule().addXAResourceRecoveryHelper(new Recovery(source));
        recovery.startRecoveryManagerThread();

        var server = HttpServer.create(new InetSocketAddress(8080), 0);
        server.createContext("/", Bank::handle);
        server.setExecutor(Executors.newCachedThreadPool());
        server.start();
    }
}
