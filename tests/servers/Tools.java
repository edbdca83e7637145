// SPDX-License-Identifier: Apache-2.0
// Tools.java DIRECTORY: runs Kafka's tools in one JVM, since a drill with hundreds of calls would spend its time on their starts.
// It reads a class and its arguments, each with a NUL, from the FIFO "request", and answers in "out", "err" and the FIFO "status".
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.apache.kafka.common.utils.Exit;

public class Tools {
    private static int status;

    public static void main(String[] arguments) throws Exception {
        Path home = Path.of(arguments[0]);
        Exit.setExitProcedure((code, message) -> status = Math.max(status, code));
        while (true) {
            String[] words = Files.readString(home.resolve("request")).split("\0");
            try (PrintStream out = new PrintStream(home.resolve("out").toFile());
                 PrintStream err = new PrintStream(home.resolve("err").toFile())) {
                status = 0;
                System.setOut(out);
                System.setErr(err);
                scala.Console.setOutDirect(out);
                Class.forName(words[0]).getMethod("main", String[].class)
                    .invoke(null, (Object) Arrays.copyOfRange(words, 1, words.length));
            }
            Files.writeString(home.resolve("status"), status + "\n");
        }
    }
}
