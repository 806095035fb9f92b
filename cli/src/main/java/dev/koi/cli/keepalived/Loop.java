package dev.koi.cli.keepalived;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A line that {@code ~SEQ} or {@code ~LST} repeats.
 *
 * @param rounds the variables of each repetition
 */
record Loop(List<Map<String, String>> rounds, String body) {

  private static final Pattern HEAD = Pattern.compile("(?s)~(SEQx?|LST)\\s*\\(([^)]*)\\)\\s*(.*)");
  private static final Pattern ITEM = Pattern.compile("\\G\\s*+(?:\\{([^}]*)}\\s*|([^,{}]*)),");
  private static final int MAX_ROUNDS = 10_000;

  static boolean begins(String text) {
    return text.startsWith("~SEQ") || text.startsWith("~LST");
  }

  static Loop parse(String text, Place place, Variables variables) throws ImportException {
    Matcher head = HEAD.matcher(text);
    if (!head.matches()) {
      throw new ImportException(place, "expected ~SEQ(NAME, FIRST, LAST) or ~LST(NAME, VALUE...)");
    }
    String kind = head.group(1);
    return new Loop(
        kind.equals("LST")
            ? list(head.group(2), place)
            : sequence(fields(variables.expand(head.group(2), place)), kind.endsWith("x"), place),
        head.group(3));
  }

  private static List<Map<String, String>> sequence(List<String> fields, boolean hex, Place place)
      throws ImportException {
    List<Integer> numbers;
    try {
      numbers = fields.stream().skip(1).map(Integer::decode).toList();
    } catch (NumberFormatException _) {
      throw new ImportException(place, "~SEQ needs whole numbers after the name");
    }
    if (numbers.isEmpty() || numbers.size() > 3) {
      throw new ImportException(place, "~SEQ needs a name and one to three numbers");
    }
    long last = numbers.getLast();
    long first = numbers.size() > 1 ? numbers.getFirst() : last < 0 ? -1 : 1;
    long step = numbers.size() == 3 ? numbers.get(1) : first <= last ? 1 : -1;
    if (step == 0 || (last - first) * step < 0 || (last - first) / step >= MAX_ROUNDS) {
      throw new ImportException(place, "~SEQ does not end within " + MAX_ROUNDS + " steps");
    }
    List<Map<String, String>> rounds = new ArrayList<>();
    for (long i = 0; i <= (last - first) / step; i++) {
      rounds.add(Map.of(fields.getFirst(), Long.toString(first + i * step, hex ? 16 : 10)));
    }
    return rounds;
  }

  private static List<Map<String, String>> list(String text, Place place) throws ImportException {
    List<List<String>> items = new ArrayList<>();
    Matcher item = ITEM.matcher(text + ",");
    int end = 0;
    while (item.find()) {
      items.add(fields(item.group(1) == null ? item.group(2) : item.group(1)));
      end = item.end();
    }
    if (end <= text.length()
        || items.size() < 2
        || items.stream().anyMatch(values -> values.size() > items.getFirst().size())) {
      throw new ImportException(place, "~LST needs names, and then at most one value for each");
    }
    List<String> names = items.getFirst();
    List<Map<String, String>> rounds = new ArrayList<>();
    for (List<String> values : items.subList(1, items.size())) {
      Map<String, String> round = new LinkedHashMap<>();
      for (int i = 0; i < names.size(); i++) {
        round.put(names.get(i), i < values.size() ? values.get(i) : "");
      }
      rounds.add(round);
    }
    return rounds;
  }

  private static List<String> fields(String text) {
    return Stream.of(text.split(",", -1)).map(String::strip).toList();
  }
}
