package bindery.kea.link;

import java.util.AbstractList;
import java.util.AbstractSet;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.Objects;

/**
 * Keeps a small set in a sorted array. It takes a fraction of the memory of a {@code TreeSet},
 * which matters because an import holds many sets for each link. Not thread-safe.
 */
final class SortedArraySet<T> extends AbstractSet<T> {
  private static final Object[] EMPTY = {};

  private final Comparator<? super T> order;
  private Object[] elements = EMPTY;
  private int size;

  SortedArraySet(Comparator<? super T> order) {
    this.order = order;
  }

  @SuppressWarnings("unchecked") // like a TreeSet, it throws ClassCastException for another type
  private int indexOf(Object element) {
    return Arrays.binarySearch(elements, 0, size, element, (Comparator<Object>) order);
  }

  @Override
  public int size() {
    return size;
  }

  @Override
  public boolean contains(Object element) {
    return indexOf(element) >= 0;
  }

  @Override
  public boolean add(T element) {
    int index = -indexOf(element) - 1;
    if (index < 0) {
      return false;
    }
    if (size == elements.length) {
      elements = Arrays.copyOf(elements, 2 * size + 2);
    }
    System.arraycopy(elements, index, elements, index + 1, size - index);
    elements[index] = element;
    size++;
    return true;
  }

  @Override
  public Iterator<T> iterator() {
    return new AbstractList<T>() {
      @Override
      @SuppressWarnings("unchecked") // only add stores elements
      public T get(int index) {
        return (T) elements[Objects.checkIndex(index, size)];
      }

      @Override
      public T remove(int index) {
        T removed = get(index);
        size--;
        System.arraycopy(elements, index + 1, elements, index, size - index);
        return removed;
      }

      @Override
      public int size() {
        return size;
      }
    }.iterator();
  }
}
