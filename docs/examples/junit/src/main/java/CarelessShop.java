import java.util.Map;
import java.util.concurrent.ExecutionException;

/** The order service with its bug: it takes an error for "not stored", and sends again itself. */
public class CarelessShop extends Shop {
  public CarelessShop(String bootstrap) {
    super(bootstrap, Map.of("enable.idempotence", false, "retries", 0));
  }

  @Override
  public void place(String order) throws ExecutionException, InterruptedException {
    try {
      super.place(order);
    } catch (ExecutionException outcomeUnknown) {
      super.place(order);
    }
  }
}
