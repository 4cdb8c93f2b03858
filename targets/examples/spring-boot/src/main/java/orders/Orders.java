package orders;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Map;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.http.converter.HttpMessageNotReadableException;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RestController;

/** Orders with idempotency keys. The key, the order, and the response are written in one transaction. */
@SpringBootApplication
@RestController
public class Orders {
  private static final Map<String, String> CALLERS = Map.of("Bearer alice-token", "alice", "Bearer bob-token", "bob");

  private final JdbcClient database;
  private final TransactionTemplate transaction;
  private final ObjectMapper json;

  Orders(JdbcClient database, TransactionTemplate transaction, ObjectMapper json) {
    this.database = database;
    this.transaction = transaction;
    this.json = json;
  }

  public static void main(String[] arguments) {
    // Converts the URL from Idemproof, postgres://user:password@host:port/name, to JDBC settings.
    URI url = URI.create(System.getenv("DATABASE_URL"));
    String[] user = (url.getUserInfo() == null ? "" : url.getUserInfo()).split(":", 2);
    System.setProperty("spring.datasource.url", "jdbc:postgresql://" + url.getHost() + ":" + url.getPort() + url.getPath());
    System.setProperty("spring.datasource.username", user[0]);
    System.setProperty("spring.datasource.password", user.length > 1 ? user[1] : "");
    SpringApplication.run(Orders.class, arguments);
  }

  record Order(Long amount, String currency, String reference) {
    boolean isValid() {
      return amount != null && amount > 0 && currency != null && currency.matches("[a-z]{3}") && reference != null;
    }
  }

  record Placed(long id, long amount, String currency, String reference) {}

  record Known(String fingerprint, String answer) {}

  @GetMapping("/health")
  Map<String, Boolean> health() {
    return Map.of("ok", true);
  }

  @PostMapping("/orders")
  ResponseEntity<?> create(
      @RequestHeader(name = "Authorization", defaultValue = "") String authorization,
      @RequestHeader(name = "Idempotency-Key", defaultValue = "") String key,
      @RequestBody Order order) {
    String caller = CALLERS.get(authorization);
    if (caller == null) return refused(401, "unknown caller");
    if (!key.matches("[!-~]{1,255}")) return refused(400, "expected an Idempotency-Key");
    if (!order.isValid()) return refused(400, "expected amount, currency, and reference");
    return transaction.execute(status -> place(caller, key, order));
  }

  private ResponseEntity<?> place(String caller, String key, Order order) {
    String fingerprint = fingerprintOf(order);
    database.sql("delete from idempotency_keys where caller = ? and key = ? and expires_at < now()").params(caller, key).update();
    // A duplicate waits here until the first request has committed or failed.
    int claimed = database
        .sql("insert into idempotency_keys (caller, key, fingerprint) values (?, ?, ?) on conflict do nothing")
        .params(caller, key, fingerprint)
        .update();
    if (claimed == 0) {
      Known known = database
          .sql("select fingerprint, answer from idempotency_keys where caller = ? and key = ?")
          .params(caller, key)
          .query(Known.class)
          .single();
      if (!known.fingerprint().equals(fingerprint)) return refused(422, "the key belongs to another request");
      return ResponseEntity.status(201).header("Idempotency-Replayed", "true").contentType(MediaType.APPLICATION_JSON).body(known.answer());
    }
    long id = database
        .sql("insert into orders (caller, reference, amount, currency) values (?, ?, ?, ?) returning id")
        .params(caller, order.reference(), order.amount(), order.currency())
        .query(Long.class)
        .single();
    String answer = written(new Placed(id, order.amount(), order.currency(), order.reference()));
    database.sql("update idempotency_keys set answer = ? where caller = ? and key = ?").params(answer, caller, key).update();
    return ResponseEntity.status(201).contentType(MediaType.APPLICATION_JSON).body(answer);
  }

  @ExceptionHandler(HttpMessageNotReadableException.class)
  ResponseEntity<?> unreadable() {
    return refused(400, "expected a JSON object with amount, currency, and reference");
  }

  private static ResponseEntity<?> refused(int status, String error) {
    return ResponseEntity.status(status).body(Map.of("error", error));
  }

  private String fingerprintOf(Order order) {
    try {
      byte[] digest = MessageDigest.getInstance("SHA-256").digest(written(order).getBytes(StandardCharsets.UTF_8));
      return HexFormat.of().formatHex(digest);
    } catch (NoSuchAlgorithmException error) {
      throw new IllegalStateException(error);
    }
  }

  private String written(Object value) {
    try {
      return json.writeValueAsString(value);
    } catch (JsonProcessingException error) {
      throw new IllegalStateException(error);
    }
  }
}
