    23.768 s  fax57 starts sending job 1 to server14, a fax for pc52 (a).
    40.912 s  Page 1 of job 1 is confirmed at server14.
    59.207 s  Page 2 of job 1 is confirmed at server14.
    60.000 s  pc52 submits job 2 to server14, a fax for fax57 (a).
    60.447 s  server14 asks server15 to store a second copy of job 2 (S).
    60.449 s  server15 tells server14 that it has space for job 2 (V).
    60.450 s  server14 gives server15 a second copy of job 2 via the LAN (a).
    60.897 s  server15 confirms to server14 that it has job 2 as queued, with a copy (V).
    60.898 s  server14 accepts job 2.
    62.952 s  server14 asks server15 to record job 2 as dialling (N).
    62.953 s  server15 confirms to server14 that it has job 2 as dialling, with a copy (V).
    66.954 s  server14 gets a busy signal for job 2.
    66.954 s  server14 asks server15 to record job 2 as to be retried (N).
    66.956 s  server15 confirms to server14 that it has job 2 as to be retried, with a copy (V).
    77.502 s  Page 3 of job 1 is confirmed at server14.
    95.797 s  Page 4 of job 1 is confirmed at server14.
   114.092 s  server14 asks server15 to store a second copy of job 1 (S).
   114.094 s  server15 tells server14 that it has space for job 1 (V).
   114.095 s  server14 gives server15 a second copy of job 1 via the LAN (a).
   114.177 s  server15 confirms to server14 that it has job 1 as queued, with a copy (V).
   114.178 s  Page 5 of job 1 is confirmed at server14.
   114.178 s  server14 accepts job 1.
   116.506 s  server14 notifies pc52 that job 1 has been received (e).
   120.000 s  pc52 submits job 3 to server14, a fax for fax58 (a).
   120.447 s  server14 asks server15 to store a second copy of job 3 (S).
   120.449 s  server15 tells server14 that it has space for job 3 (V).
   120.450 s  server14 gives server15 a second copy of job 3 via the LAN (a).
   120.897 s  server15 confirms to server14 that it has job 3 as queued, with a copy (V).
   120.898 s  server14 accepts job 3.
   122.952 s  server14 asks server15 to record job 3 as dialling (N).
   122.953 s  server15 confirms to server14 that it has job 3 as dialling, with a copy (V).
   136.722 s  server14 starts sending job 3 to fax58 (k).
   150.000 s  server14 starts draining and gets no new jobs.
   150.000 s  server14 makes server15 the owner of job 1 (A).
   150.000 s  server14 makes server15 the owner of job 2 (A).
   150.001 s  server15 takes job 1 over permanently.
   150.001 s  server15 notifies pc52 that job 1 has been received (e).
   150.001 s  server15 asks server14 to record job 1 as queued (N).
   150.001 s  server15 takes job 2 over permanently.
   150.001 s  server15 asks server14 to record job 2 as to be retried (N).
   150.002 s  server14 confirms to server15 that it has job 1 as queued, with a copy (V).
   150.002 s  server14 confirms to server15 that it has job 2 as to be retried, with a copy (V).
   150.003 s  server15 asks server16 to store a second copy of job 1 (S).
   150.003 s  server15 asks server16 to store a second copy of job 2 (S).
   150.007 s  server16 tells server15 that it has space for job 1 (V).
   150.007 s  server16 tells server15 that it has space for job 2 (V).
   150.010 s  server15 gives server16 a second copy of job 1 via the LAN (a).
   150.092 s  server15 gives server16 a second copy of job 2 via the LAN (a).
   150.095 s  server16 confirms to server15 that it has job 1 as queued, with a copy (V).
   150.098 s  server15 tells server14 to forget job 1 (R).
   150.099 s  server14 tells server15 that it has dropped job 1 (D).
   150.541 s  server16 confirms to server15 that it has job 2 as to be retried, with a copy (V).
   150.544 s  server15 tells server14 to forget job 2 (R).
   150.545 s  server14 tells server15 that it has dropped job 2 (D).
   153.866 s  Page 1 of job 3 is confirmed at server14.
   172.160 s  Page 2 of job 3 is confirmed at server14.
   172.160 s  Job 3 is delivered after 52.2 s.
   174.488 s  server14 asks server15 to record job 3 as sent (N).
   174.489 s  server15 confirms to server14 that it has job 3 as sent, without a copy (V).
   174.490 s  server14 tells pc52 that job 3 has been sent (m).
   174.491 s  server14 tells server15 to forget job 3 (R).
   174.493 s  server15 tells server14 that it has dropped job 3 (D).
   175.000 s  server14 has finished draining.
   175.000 s  server14 goes down.
   185.001 s  server15 calls server14 to see whether it is up (t via the PSTN).
   185.003 s  server16 calls server14 to see whether it is up (t via the PSTN).
   189.001 s  server15 declares server14 dead.
   189.003 s  server16 declares server14 dead.
   246.954 s  server15 asks server16 to record job 2 as queued (N).
   246.958 s  server16 confirms to server15 that it has job 2 as queued, with a copy (V).
   249.008 s  server15 asks server16 to record job 2 as dialling (N).
   249.011 s  server16 confirms to server15 that it has job 2 as dialling, with a copy (V).
   262.783 s  server15 starts sending job 2 to fax57 (k).
   279.926 s  Page 1 of job 2 is confirmed at server15.
   298.220 s  Page 2 of job 2 is confirmed at server15.
   298.220 s  Job 2 is delivered after 3 min 58 s.
   300.000 s  The client of job 4 moves from server14 to server15.
   300.000 s  pc52 submits job 4 to server15, a fax for fax58 (a).
   300.447 s  server15 asks server16 to store a second copy of job 4 (S).
   300.451 s  server16 tells server15 that it has space for job 4 (V).
   300.454 s  server15 gives server16 a second copy of job 4 via the LAN (a).
   300.900 s  server15 asks server16 to record job 2 as sent (N).
   300.903 s  server16 confirms to server15 that it has job 4 as queued, with a copy (V).
   300.903 s  server16 confirms to server15 that it has job 2 as sent, without a copy (V).
   300.906 s  server15 accepts job 4.
   300.906 s  server15 tells pc52 that job 2 has been sent (m).
   300.908 s  server15 tells server16 to forget job 2 (R).
   300.911 s  server16 tells server15 that it has dropped job 2 (D).
   302.960 s  server15 asks server16 to record job 4 as dialling (N).
   302.963 s  server16 confirms to server15 that it has job 4 as dialling, with a copy (V).
   316.734 s  server15 starts sending job 4 to fax58 (k).
   333.878 s  Page 1 of job 4 is confirmed at server15.
   352.172 s  Page 2 of job 4 is confirmed at server15.
   352.172 s  Job 4 is delivered after 52.2 s.
   354.500 s  server15 asks server16 to record job 4 as sent (N).
   354.503 s  server16 confirms to server15 that it has job 4 as sent, without a copy (V).
   354.506 s  server15 tells pc52 that job 4 has been sent (m).
   354.507 s  server15 tells server16 to forget job 4 (R).
   354.511 s  server16 tells server15 that it has dropped job 4 (D).
   416.508 s  pc52 asks server15 for the image of job 1 (f).
   421.641 s  server15 sends pc52 the image of job 1 (a).
   422.758 s  Job 1 is delivered after 6 min 53 s.
   422.758 s  server15 tells server16 to forget job 1 (R).
   422.761 s  server16 tells server15 that it has dropped job 1 (D).
   750.000 s  server14 is up again.
   750.001 s  server15 reaches server14 via the LAN again.
   750.003 s  server16 reaches server14 via the LAN again.
   900.000 s  pc52 submits job 5 to server14, a fax for fax58 (a).
   900.447 s  server14 asks server15 to store a second copy of job 5 (S).
   900.449 s  server15 tells server14 that it has space for job 5 (V).
   900.450 s  server14 gives server15 a second copy of job 5 via the LAN (a).
   900.897 s  server15 confirms to server14 that it has job 5 as queued, with a copy (V).
   900.898 s  server14 accepts job 5.
   902.952 s  server14 asks server15 to record job 5 as dialling (N).
   902.953 s  server15 confirms to server14 that it has job 5 as dialling, with a copy (V).
   916.722 s  server14 starts sending job 5 to fax58 (k).
   933.866 s  Page 1 of job 5 is confirmed at server14.
   952.160 s  Page 2 of job 5 is confirmed at server14.
   952.160 s  Job 5 is delivered after 52.2 s.
   954.488 s  server14 asks server15 to record job 5 as sent (N).
   954.489 s  server15 confirms to server14 that it has job 5 as sent, without a copy (V).
   954.490 s  server14 tells pc52 that job 5 has been sent (m).
   954.491 s  server14 tells server15 to forget job 5 (R).
   954.493 s  server15 tells server14 that it has dropped job 5 (D).
