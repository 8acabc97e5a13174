    23.768 s  fax57 starts sending job 1 to server14, a fax for pc52 (a).
    40.912 s  Page 1 of job 1 is confirmed at server14.
    59.207 s  Page 2 of job 1 is confirmed at server14.
    59.207 s  server14 needs disk space for job 1 and asks server16 (b, round 1).
    59.211 s  server16 reserves disk space for server14's job 1.
    59.211 s  server16 has 20.0 MiB free and offers server14 disk space for job 1 (c).
    59.215 s  server14 hands job 1 over to server16 via the LAN (a).
    70.000 s  bridge13 fails.
    77.502 s  Page 3 of job 1 is confirmed at server14.
    80.003 s  server16 calls server14 to see whether it is up (t via the PSTN).
    80.003 s  server14 calls server16 to see whether it is up (t via the PSTN).
    93.049 s  server16 sends Missing heartbeats to server14 (M).
    93.049 s  server16 reaches server14 via the PSTN only.
    93.049 s  server14 reaches server16 via the PSTN only.
    93.049 s  server14 sends Missing heartbeats to server16 (M).
    93.049 s  The transfer of job 1 from server14 to server16 is interrupted.
    93.049 s  server14 takes job 1 back from server16 (x via the PSTN, round 1).
    93.049 s  No peer can help server14 with job 1 now.
    95.797 s  Page 4 of job 1 is confirmed at server14.
    95.797 s  server14 needs disk space for job 1 and asks server16 (b via the PSTN, round 2).
   108.844 s  server16 reserves disk space for server14's job 1.
   108.844 s  server16 has 20.0 MiB free and offers server14 disk space for job 1 (c via the PSTN).
   114.092 s  Page 5 of job 1 is confirmed at server14.
   114.092 s  server14 accepts job 1.
   121.891 s  server14 asks server16 for a line, to hand job 1 over in a call (n via the PSTN).
   134.938 s  server16 reserves a line for server14's job 1.
   134.938 s  server16 lets server14 use its line for job 1 (j via the PSTN).
   147.984 s  server14 hands job 1 over to server16 via the PSTN (a).
   233.192 s  server16 confirms to server14 that it has job 1 on disk (d via the PSTN).
   246.238 s  server14 notifies pc52 that job 1 has been received (e).
   430.000 s  bridge13 works again.
   430.003 s  server14 sends Ping to server16 (P).
   430.003 s  server16 sends Ping to server14 (P).
   430.003 s  server16 reaches server14 via the LAN again.
   430.003 s  server14 reaches server16 via the LAN again.
   430.006 s  server16 sends Ping reply to server14 (P).
   430.006 s  server14 sends Ping reply to server16 (P).
   445.003 s  The ping timer fires at server14.
   445.003 s  The ping timer fires at server16.
   546.239 s  pc52 asks server14 for the image of job 1 (f).
   546.240 s  server14 forwards pc52's request for the image of job 1 to server16 (g).
   551.375 s  server16 sends pc52 the image of job 1 (a).
   552.494 s  Job 1 is delivered after 9 min 02 s.
   552.494 s  server16 tells server14 that the client has the image of job 1 (h).
   552.497 s  server14 acknowledges server16's message about job 1 (y).
   613.768 s  fax57 starts sending job 2 to server14, a fax for pc52 (a).
   630.912 s  Page 1 of job 2 is confirmed at server14.
   649.207 s  Page 2 of job 2 is confirmed at server14.
   649.207 s  server14 needs disk space for job 2 and asks server16 (b, round 3).
   649.211 s  server16 reserves disk space for server14's job 2.
   649.211 s  server16 has 20.0 MiB free and offers server14 disk space for job 2 (c).
   649.215 s  server14 hands job 2 over to server16 via the LAN (a).
   667.502 s  Page 3 of job 2 is confirmed at server14.
   685.797 s  Page 4 of job 2 is confirmed at server14.
   704.092 s  Page 5 of job 2 is confirmed at server14.
   704.092 s  server14 accepts job 2.
   704.111 s  server16 confirms to server14 that it has job 2 on disk (d).
   706.420 s  server14 notifies pc52 that job 2 has been received (e).
  1006.421 s  pc52 asks server14 for the image of job 2 (f).
  1006.422 s  server14 forwards pc52's request for the image of job 2 to server16 (g).
  1011.557 s  server16 sends pc52 the image of job 2 (a).
  1012.676 s  Job 2 is delivered after 6 min 53 s.
  1012.676 s  server16 tells server14 that the client has the image of job 2 (h).
  1012.679 s  server14 acknowledges server16's message about job 2 (y).
