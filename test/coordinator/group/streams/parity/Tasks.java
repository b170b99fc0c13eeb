import java.io.*;
import java.util.*;
import java.util.function.*;
import java.util.stream.*;
import org.apache.kafka.coordinator.group.api.streams.assignor.*;
import org.apache.kafka.coordinator.group.streams.assignor.*;

/** Runs Kafka's task assignor on the groups of drawn-tasks.ts, one per line, and prints the assignments. */
public class Tasks {
    public static void main(String[] args) throws IOException {
        BufferedReader lines = new BufferedReader(new InputStreamReader(System.in));
        for (String line; (line = lines.readLine()) != null; ) System.out.println(response(line.split(" ")));
    }

    static <T> Map<String, T> bySubtopology(String text, Function<String, T> read) {
        Map<String, T> map = new HashMap<>();
        if (!text.isEmpty()) for (String part : text.split(";")) map.put(part.split("=")[0], read.apply(part.split("=")[1]));
        return map;
    }

    static Set<Integer> numbers(String text) {
        return Stream.of(text.split(",")).map(Integer::valueOf).collect(Collectors.toCollection(HashSet::new));
    }

    static Map<Integer, Long> offsets(String text) {
        Map<Integer, Long> map = new HashMap<>();
        for (String each : text.split(",")) map.put(Integer.valueOf(each.split(":")[0]), Long.valueOf(each.split(":")[1]));
        return map;
    }

    static String response(String[] words) {
        TreeMap<String, String> subtopologies = new TreeMap<>(bySubtopology(words[1], text -> text));
        Map<String, MemberMetadataAndStateImpl> members = new HashMap<>();
        for (String word : Arrays.copyOfRange(words, 2, words.length)) {
            String[] parts = word.split("/", -1);
            members.put(parts[0], new MemberMetadataAndStateImpl(Optional.empty(), Optional.empty(), parts[1], Map.of(),
                bySubtopology(parts[2], Tasks::numbers), bySubtopology(parts[3], Tasks::numbers), Map.of(),
                bySubtopology(parts[4], Tasks::offsets), Map.of()));
        }
        TopologyDescriber describer = new TopologyDescriber() {
            public List<String> subtopologies() { return List.copyOf(subtopologies.keySet()); }
            public int maxNumInputPartitions(String id) { return Integer.parseInt(subtopologies.get(id).split(":")[0]); }
            public boolean isStateful(String id) { return subtopologies.get(id).endsWith("true"); }
        };
        AssignmentConfigs configs = AssignmentConfigsImpl.fromMap(Map.of("num.standby.replicas", words[0]));
        Map<String, MemberAssignment> targets = new StickyTaskAssignor().assign(new GroupSpecImpl(members, configs), describer).members();
        return new TreeSet<>(members.keySet()).stream()
            .map(name -> name + "/" + text(targets.get(name).activeTasks()) + "/" + text(targets.get(name).standbyTasks()))
            .collect(Collectors.joining(" "));
    }

    static String text(Map<String, Set<Integer>> tasks) {
        return tasks.entrySet().stream()
            .map(entry -> entry.getKey() + "=" + entry.getValue().stream().sorted().map(String::valueOf).collect(Collectors.joining(",")))
            .sorted().collect(Collectors.joining(";"));
    }
}
