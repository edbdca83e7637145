# SPDX-License-Identifier: Apache-2.0
"""python3 -m kit.speed_up RELEASE...: notes the classes that a server loads, and has the JVM archive them in the cache."""
import sys

from kit.cluster import ALONE, AUTHORIZER, Cluster
from kit.commands import run
from kit.java import OPTIONS, class_archive, class_path
from kit.sandbox import WORK, isolate, workspace


def archive_classes(release):
    c = Cluster(release, ALONE, AUTHORIZER)
    c.java_options = [f'-XX:DumpLoadedClassList={WORK}/classes']
    c.begin()
    c.client.create('orders')
    c.client.write('orders')
    c.client.expect_all_records()
    c.shut_down([1])
    part = class_archive(release).with_suffix('.part')
    run('java', *OPTIONS, '-cp', class_path(release), '-Xshare:dump', '-XX:SharedClassListFile=classes',
        f'-XX:SharedArchiveFile={part}')
    part.rename(class_archive(release))


if __name__ == '__main__':
    isolate()
    for each in sys.argv[1:]:
        if not class_archive(each).exists():
            print(f'archiving the classes of Kafka {each}', flush=True)
            with workspace():
                archive_classes(each)
