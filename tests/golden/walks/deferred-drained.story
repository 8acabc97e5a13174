Mon 20:00:10     10.000 s  pc52 submits job 1 to server14, a fax for fax57 (a).
Mon 20:00:10     10.224 s  server14 accepts job 1.
Mon 20:02       120.000 s  server14 starts draining and gets no new jobs.
Mon 20:02       120.001 s  server14 looks for a server to take job 1 and asks server15 and server16 (n, round 1).
Mon 20:02       120.003 s  server15 reserves disk space and a line for server14's job 1.
Mon 20:02       120.003 s  server15 has an idle line and offers server14 its fax modem for job 1 (p).
Mon 20:02       120.005 s  server16 reserves disk space and a line for server14's job 1.
Mon 20:02       120.005 s  server16 has an idle line and offers server14 its fax modem for job 1 (p).
Mon 20:02       120.008 s  server14 tells server15 that its help with job 1 is no longer needed (x, round 1).
Mon 20:02       120.009 s  The unused reservation at server15 for server14's job 1 is released.
Mon 20:02:01    121.035 s  server14 transfers job 1 to server16 permanently, via the LAN (k).
Mon 20:02:01    121.054 s  The unused reservation at server16 for server14's job 1 is released.
Mon 20:02:01    121.054 s  server16 takes job 1 over permanently.
Mon 20:02:01    121.054 s  server16 tells server14 that it has taken job 1 over permanently (z).
Mon 20:02:01    121.057 s  server14 acknowledges server16's message about job 1 (y).
Mon 20:02:02    122.000 s  server14 has finished draining.
Mon 20:02:02    122.000 s  server14 goes down.
Mon 20:02:15    135.001 s  server15 calls server14 to see whether it is up (t via the PSTN).
Mon 20:02:15    135.003 s  server16 calls server14 to see whether it is up (t via the PSTN).
Mon 20:02:19    139.001 s  server15 declares server14 dead.
Mon 20:02:19    139.003 s  server16 declares server14 dead.
Mon 20:05:13    313.769 s  server16 starts sending job 1 to fax57 (k).
Mon 20:05:30    330.912 s  Page 1 of job 1 is confirmed at server16.
Mon 20:05:30    330.912 s  Job 1 is delivered after 5 min 21 s.
Mon 20:05:33    333.240 s  server16 tells pc52 that job 1 has been sent (m).
Mon 20:12:19    739.001 s  server15 calls server14 to see whether it is up (t via the PSTN).
Mon 20:12:19    739.003 s  server16 calls server14 to see whether it is up (t via the PSTN).
