package dev.staffetta.backup;

import dev.staffetta.backup.format.BackupId;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/**
 * Which backups a prune keeps: the newest {@code last}, and the newest one of each of the last N
 * days, weeks and months (UTC) that have one. The newest backup is always kept.
 */
public record RetentionPolicy(int last, int daily, int weekly, int monthly) {
  /** Keeps every backup. */
  public static final RetentionPolicy ALL = new RetentionPolicy(Integer.MAX_VALUE, 0, 0, 0);

  /** The backups to keep, oldest first. */
  public NavigableSet<BackupId> select(List<BackupId> backups) {
    List<BackupId> newestFirst = backups.stream().sorted(Comparator.reverseOrder()).toList();
    NavigableSet<BackupId> kept = new TreeSet<>();
    newestFirst.stream().limit(Math.max(1, last)).forEach(kept::add);
    kept.addAll(newestOfEach(newestFirst, daily, day -> day));
    kept.addAll(newestOfEach(newestFirst, weekly, day -> day.with(DayOfWeek.MONDAY)));
    kept.addAll(newestOfEach(newestFirst, monthly, day -> day.withDayOfMonth(1)));
    return kept;
  }

  private static List<BackupId> newestOfEach(
      List<BackupId> newestFirst, int periods, UnaryOperator<LocalDate> startOfPeriod) {
    Map<LocalDate, BackupId> newest = new LinkedHashMap<>();
    newestFirst.forEach(
        id ->
            newest.putIfAbsent(
                startOfPeriod.apply(LocalDate.ofInstant(id.time(), ZoneOffset.UTC)), id));
    return newest.values().stream().limit(periods).toList();
  }
}
