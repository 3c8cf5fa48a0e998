package dev.staffetta.load.provider;

import dev.staffetta.load.Argon2Cost;
import java.util.List;
import java.util.function.BinaryOperator;
import java.util.stream.IntStream;

/**
 * The accounts, numbered from 0. An account's class is its number modulo {@link #CLASSES}: one
 * class holds IDLE connections, and one pays for password hashing.
 *
 * <p>One class has a real hash that is computed at each login, and the others have a negligible
 * one. Both sides thus hash equally often, whatever their caches keep.
 *
 * @param size a multiple of {@link #CLASSES}
 * @param domainCount at most {@code size}
 */
record Population(int size, int domainCount, Argon2Cost realHash) {
  static final int CLASSES = 5;
  static final int IDLING_CLASS = 0;
  static final int HASHING_CLASS = 1;
  static final String PASSWORD = "secret-of-the-load";

  String address(int account) {
    return "user" + account + "@" + domain(account % domainCount);
  }

  static String domain(int number) {
    return "customer" + number + ".example";
  }

  List<String> domains() {
    return IntStream.range(0, domainCount).mapToObj(Population::domain).toList();
  }

  static boolean isHashing(int account) {
    return account % CLASSES == HASHING_CLASS;
  }

  /** The accounts from {@code first} on, in steps of {@code stride}. */
  List<Integer> every(int stride, int first) {
    return IntStream.iterate(first, account -> account < size, account -> account + stride)
        .boxed()
        .toList();
  }

  /** A line for each account, formatted from its address and its password hash. */
  List<String> lines(BinaryOperator<String> format) {
    String real = realHash.hash(PASSWORD);
    String negligible = Argon2Cost.NEGLIGIBLE.hash(PASSWORD);
    return IntStream.range(0, size)
        .mapToObj(account -> format.apply(address(account), isHashing(account) ? real : negligible))
        .toList();
  }
}
