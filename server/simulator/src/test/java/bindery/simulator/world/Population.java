package bindery.simulator.world;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntFunction;

/** Holds the customers of a test by their numbers, and finds those whose request is due. */
public final class Population<C extends Leaseholder<?>> {
  private final Map<Integer, C> customers = new TreeMap<>();
  private final IntFunction<C> factory;

  public Population(IntFunction<C> factory) {
    this.factory = factory;
  }

  /** Returns a customer, and creates it if the number is new. */
  public C get(int number) {
    return customers.computeIfAbsent(number, factory::apply);
  }

  public boolean contains(int number) {
    return customers.containsKey(number);
  }

  public void remove(C customer) {
    customers.remove(customer.number());
  }

  /** Returns all customers, by ascending number. */
  public List<C> all() {
    return List.copyOf(customers.values());
  }

  /** Returns the customers who must ask now, by ascending number. */
  public List<C> due(long now) {
    return customers.values().stream().filter(customer -> customer.due() <= now).toList();
  }
}
