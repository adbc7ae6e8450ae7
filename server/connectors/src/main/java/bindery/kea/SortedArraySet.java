package bindery.kea;

import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;

/**
 * Keeps a small set in a sorted array. It takes a fraction of the memory of a {@code TreeSet},
 * which matters because an import holds many sets for each link. Not thread-safe.
 */
final class SortedArraySet<T> extends AbstractSet<T> {
  private final Comparator<? super T> order;
  private final List<T> elements = new ArrayList<>(0);

  SortedArraySet(Comparator<? super T> order) {
    this.order = order;
  }

  @Override
  public int size() {
    return elements.size();
  }

  @Override
  @SuppressWarnings("unchecked") // like a TreeSet, it throws ClassCastException for another type
  public boolean contains(Object element) {
    return Collections.binarySearch(elements, (T) element, order) >= 0;
  }

  @Override
  public boolean add(T element) {
    int index = Collections.binarySearch(elements, element, order);
    if (index < 0) {
      elements.add(-index - 1, element);
    }
    return index < 0;
  }

  @Override
  public Iterator<T> iterator() {
    return elements.iterator();
  }
}
