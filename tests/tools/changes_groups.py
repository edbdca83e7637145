# SPDX-License-Identifier: Apache-2.0
"""Tests the groups of make changes with made-up answers. changes.bats runs it, with tests/promises in PYTHONPATH."""
import tempfile
import unittest
from pathlib import Path
from unittest import mock

import changes
from questions import PIPE, Question

SHARED = 'the log is sound', 'a snapshot is missing', 'a voter is down', 'topic leader'
Case = tuple[Question, changes.Answer, changes.Answer]


def case(words: str, old: str, new: str, terminal: str = PIPE, path: str = 'node', status: str = '0') -> Case:
    return Question(words, terminal, (Path(path),)), ('0', old, ''), (status, new, '')


def screen(keys: str, old: str, new: str) -> Case:
    return case(f'browse --print --command={keys}', f'header\n{old}', f'header\n{new}')


def table(row: str, message: str, length: int = 50) -> str:
    rows = [row.format(number) for number in range(length)]
    return '\n'.join((*rows[:-5], message, *rows[-5:]))


class Groups(unittest.TestCase):
    def report(self, *cases: Case) -> list[tuple[str, int, list[str]]]:
        """Returns the subject, count and lines of each group."""
        with tempfile.TemporaryDirectory() as top, mock.patch('changes.piped_text', return_value='\n'.join(SHARED)):
            builds = Path(top, 'old'), Path(top, 'new')
            for build, own in zip(builds, (['start the node'], ['stop the node', 'this is no log'])):
                build.mkdir()
                (build / 'kmeta').write_text('\0'.join((*SHARED, *own)))
            groups = changes.grouped((question, each) for question, old, new in cases
                                     for each in changes.differences(old, new, question, builds))
        return [(group.subject, len(group.questions), group.lines) for group in groups]

    def test_one_message_is_found_deep_in_a_new_layout(self) -> None:
        for length in 50, changes.shapes.MOST_ALIGNED + 50:
            old, new = table('t{} 1', 'start the node', length), table('t{}    1', 'stop the node', length)
            layout, wording = self.report(case('stat', old, new, '80x24'))
            assert layout[0] == 'layout in the output of COMMANDS, on a terminal'
            assert layout[2] == ['- t0 1', '- t1 1', '+ t0    1', '+ t1    1']
            assert wording[0] == changes.WORDING
            assert wording[2][1::2] == ['- start the node', '+ stop the node']

    def test_a_screen_shows_a_new_message_but_not_one_that_scrolls_into_view(self) -> None:
        groups = self.report(screen('G', table('t{} 1', 'start the node'), table('t{}   1', 'stop the node')),
                             screen('GT', 't1', 'a voter is down'))
        assert [each[0] for each in groups] == ['layout of a screen', 'screen of --command=GT', changes.WORDING]
        assert '+ stop the node' in groups[-1][2]

    def test_optional_clauses_give_no_further_groups(self) -> None:
        clauses = ['a snapshot is missing'], ['a voter is down'], ['a snapshot is missing', 'a voter is down']
        cases = (case('verify', 'x\n', 'x\n' + ', '.join(each), path=str(each)) for each in clauses)
        assert self.report(*cases) == [(changes.WORDING, 3, ['- ', '+ a snapshot is missing, a voter is down'])]

    def test_a_long_line_shows_only_the_piece_that_changed(self) -> None:
        old, new = ('the log is sound. ' * 20 + step + '; a voter is down' for step in ('start the node', 'stop the node'))
        assert self.report(case('info', old, new)) == [(changes.WORDING, 1, ['- start the node; ', '+ stop the node; '])]

    def test_a_line_end_between_the_pieces_of_a_long_line_is_a_change(self) -> None:
        old, new = (f'{{"a":"{"x" * 100}",{end}"b":"{"y" * 100}"}}' for end in ('', '\n'))
        assert [each[:2] for each in self.report(case('dump', old, new))] == [('layout in the output of COMMANDS, on a pipe', 1)]

    def test_commands_share_a_group_for_wrapping_but_not_for_other_values(self) -> None:
        wrapped = [case(words, 'the log is\nsound 12', 'the log\nis sound 12', '80x24') for words in ('info', 'stat')]
        swapped = [case(words, 'the log is\nsound 12', 'the log\nis sound 21', '80x24') for words in ('dump', 'diff')]
        assert [(subject.split()[0], count) for subject, count, _ in self.report(*wrapped, *swapped)] == [
            ('layout', 2), ('numbers', 1), ('numbers', 1)]

    def test_keys_that_lead_to_the_same_table_share_a_group(self) -> None:
        groups = self.report(screen('T', 'topic leader\nx-1', 'topic  leader\n…1'),
                             screen('z', 'topic leader\ny-2', 'topic  leader\n…2'))
        assert [each[:2] for each in groups] == [('screen of --command=T', 2)]

    def test_a_refusal_is_one_change_and_hides_no_status_for_another_input(self) -> None:
        refused = [case(words, old, f'kmeta-{words}: this is no log\n', status='2')
                   for words, old in zip(('info', 'stat'), SHARED)]
        assert self.report(*refused, case('stat', '', '', path='other', status='2')) == [
            ('status of COMMANDS, from 0 to 2', 2, []), ('status of COMMANDS, from 0 to 2', 1, []),
            (changes.WORDING, 2, ['- a snapshot is missing', '+ kmeta-stat: this is no log'])]

    def test_a_status_names_its_other_inputs(self) -> None:
        questions = [Question('stat', PIPE, (Path(name),)) for name in 'abcdefghijk']
        lines = changes.other_inputs(changes.Group('status', questions[0], questions=set(questions)))
        assert lines[0] == '  also for b' and lines[-1] == '  and for 2 more'


if __name__ == '__main__':
    unittest.main()
